package apps;

import com.redis.om.spring.repository.RedisEnhancedRepository;
import java.util.List;
import java.util.Optional;

public interface People extends RedisEnhancedRepository<Person, String> {
  Optional<Person> findOneByEmail(String email);

  List<Person> findByName(String name);
}
