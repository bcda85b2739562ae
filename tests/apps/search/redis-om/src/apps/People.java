package apps;

import com.redis.om.spring.autocomplete.Suggestion;
import com.redis.om.spring.repository.RedisEnhancedRepository;
import java.util.List;
import java.util.Optional;

public interface People extends RedisEnhancedRepository<Person, String> {
  Optional<Person> findOneByEmail(String email);

  List<Person> findByName(String name);

  boolean existsByEmail(String email);

  long countByName(String name);

  List<Suggestion> autoCompleteName(String prefix);
}
