package apps;

import com.redis.om.spring.repository.RedisDocumentRepository;
import java.util.List;
import java.util.Set;
import org.springframework.data.geo.Distance;
import org.springframework.data.geo.Point;

public interface Companies extends RedisDocumentRepository<Company, String> {
  List<Company> findByFoundedBetween(int from, int to);

  List<Company> findByNameStartingWith(String prefix);

  List<Company> findByNameEndingWith(String suffix);

  List<Company> findByTagsAndSector(Set<String> tags, String sector);

  List<Company> findByLocationNear(Point point, Distance distance);

  List<Company> findBySectorIsNull();

  List<Company> search(String text);

  Iterable<String> getAllTags();

  Long deleteBySector(String sector);
}
