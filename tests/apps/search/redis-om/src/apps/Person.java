package apps;

import com.redis.om.spring.annotations.AutoComplete;
import com.redis.om.spring.annotations.CountMin;
import com.redis.om.spring.annotations.Cuckoo;
import com.redis.om.spring.annotations.Indexed;
import com.redis.om.spring.annotations.Searchable;
import org.springframework.data.annotation.Id;
import org.springframework.data.redis.core.RedisHash;

/** An entity that is stored as a hash. */
@RedisHash
public class Person {
  @Id private String id;

  @Indexed
  @Cuckoo(name = "emails", capacity = 1000)
  private String email;

  @Searchable @AutoComplete @CountMin private String name;

  public String getId() {
    return id;
  }

  public void setId(String id) {
    this.id = id;
  }

  public String getEmail() {
    return email;
  }

  public void setEmail(String email) {
    this.email = email;
  }

  public String getName() {
    return name;
  }

  public void setName(String name) {
    this.name = name;
  }
}
