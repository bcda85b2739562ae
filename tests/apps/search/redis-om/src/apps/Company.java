package apps;

import com.redis.om.spring.annotations.Document;
import com.redis.om.spring.annotations.Indexed;
import com.redis.om.spring.annotations.Searchable;
import com.redis.om.spring.annotations.VectorIndexed;
import com.redis.om.spring.indexing.DistanceMetric;
import java.util.Set;
import org.springframework.data.annotation.Id;
import org.springframework.data.geo.Point;
import redis.clients.jedis.search.schemafields.VectorField.VectorAlgorithm;

/** An entity that is stored as JSON. */
@Document
public class Company {
  @Id private String id;

  @Searchable(sortable = true)
  private String name;

  @Indexed(sortable = true)
  private Integer founded;

  @Indexed private Set<String> tags;
  @Indexed private Point location;

  @Indexed(indexMissing = true, indexEmpty = true)
  private String sector;

  @VectorIndexed(
      algorithm = VectorAlgorithm.HNSW,
      dimension = 2,
      distanceMetric = DistanceMetric.L2)
  private float[] profile;

  static Company number(int i) {
    Company company = new Company();
    company.name = i == 7 ? "Floating Bridges" : "Company " + i;
    company.founded = 2000 + i;
    company.tags = i % 2 == 0 ? Set.of("fast", "scalable") : Set.of("reliable");
    company.location = new Point(i, 50);
    company.sector = i == 5 ? null : i % 3 == 0 ? "energy" : "retail";
    company.profile = new float[] {i, 0};
    return company;
  }

  public String getId() {
    return id;
  }

  public void setId(String id) {
    this.id = id;
  }

  public String getName() {
    return name;
  }

  public void setName(String name) {
    this.name = name;
  }

  public Integer getFounded() {
    return founded;
  }

  public void setFounded(Integer founded) {
    this.founded = founded;
  }

  public Set<String> getTags() {
    return tags;
  }

  public void setTags(Set<String> tags) {
    this.tags = tags;
  }

  public Point getLocation() {
    return location;
  }

  public void setLocation(Point location) {
    this.location = location;
  }

  public String getSector() {
    return sector;
  }

  public void setSector(String sector) {
    this.sector = sector;
  }

  public float[] getProfile() {
    return profile;
  }

  public void setProfile(float[] profile) {
    this.profile = profile;
  }
}
