package apps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.redis.om.spring.annotations.EnableRedisDocumentRepositories;
import com.redis.om.spring.annotations.EnableRedisEnhancedRepositories;
import com.redis.om.spring.annotations.ReducerFunction;
import com.redis.om.spring.countmin.CountMinAspect;
import com.redis.om.spring.search.stream.EntityStream;
import com.redis.om.spring.search.stream.SearchStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.ComponentScan.Filter;
import org.springframework.context.annotation.FilterType;
import org.springframework.context.annotation.Import;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Slice;
import org.springframework.data.domain.Sort;
import org.springframework.data.geo.Distance;
import org.springframework.data.geo.Metrics;
import org.springframework.data.geo.Point;

class RedisOmTest {
  @SpringBootApplication
  @EnableRedisDocumentRepositories(
      basePackages = "apps",
      excludeFilters = @Filter(type = FilterType.ASSIGNABLE_TYPE, classes = People.class))
  @EnableRedisEnhancedRepositories(
      basePackages = "apps",
      excludeFilters = @Filter(type = FilterType.ASSIGNABLE_TYPE, classes = Companies.class))
  @Import(CountMinAspect.class) // The library does not register this aspect itself.
  static class Application {}

  private static ConfigurableApplicationContext context;
  private final Companies companies = context.getBean(Companies.class);

  @BeforeAll
  static void start() {
    URI url = URI.create(System.getenv("REDIS_URL"));
    context =
        SpringApplication.run(
            Application.class,
            "--spring.data.redis.host=" + url.getHost(),
            "--spring.data.redis.port=" + url.getPort(),
            "--spring.data.redis.timeout=10s",
            "--spring.main.banner-mode=off");
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  @BeforeEach
  void fill() {
    companies.deleteAll();
    companies.saveAll(IntStream.range(0, 30).mapToObj(Company::number).toList());
  }

  @Test
  void repositoriesDeriveQueries() {
    assertEquals(30, companies.count());
    assertEquals(Set.of(3, 4, 5), numbers(companies.findByFoundedBetween(2003, 2005)));
    assertEquals(Set.of(7), numbers(companies.findByNameStartingWith("Floa")));
    assertEquals(Set.of(7), numbers(companies.findByNameEndingWith("dges")));
    assertEquals(Set.of(7), numbers(companies.search("bridge")));
    assertEquals(
        Set.of(0, 6, 12, 18, 24), numbers(companies.findByTagsAndSector(Set.of("fast"), "energy")));
    Distance near = new Distance(100, Metrics.KILOMETERS);
    assertEquals(Set.of(9, 10, 11), numbers(companies.findByLocationNear(new Point(10, 50), near)));
    assertEquals(Set.of(5), numbers(companies.findBySectorIsNull()));
    Set<String> tags = new TreeSet<>();
    companies.getAllTags().forEach(tags::add);
    assertEquals(Set.of("fast", "reliable", "scalable"), tags);
    PageRequest second = PageRequest.of(1, 3, Sort.by("founded").descending());
    assertEquals(Set.of(26, 25, 24), numbers(companies.findAll(second).getContent()));
    assertEquals(10, companies.deleteBySector("energy"));
    assertEquals(20, companies.count());
  }

  @Test
  void streamsFilterSortAndHighlight() {
    assertEquals(15, stream().filter(Company$.TAGS.in("reliable")).count());
    assertEquals(
        Set.of(5),
        numbers(stream().filter(Company$.SECTOR.isMissing()).collect(Collectors.toList())));
    assertEquals(
        List.of(2026, 2027),
        stream()
            .filter(Company$.FOUNDED.gt(2025))
            .sorted(Company$.FOUNDED)
            .limit(2)
            .map(Company$.FOUNDED)
            .collect(Collectors.toList()));
    assertEquals(2029, stream().max(Company$.FOUNDED).orElseThrow().getFounded());
    assertEquals(
        Set.of(20, 21),
        numbers(
            stream()
                .filter(Company$.PROFILE.knn(2, new float[] {20.2f, 0}))
                .collect(Collectors.toList())));
    assertEquals(
        List.of("Floating <b>Bridges</b>"),
        stream()
            .filter("bridge")
            .highlight(Company$.NAME)
            .map(Company$.NAME)
            .collect(Collectors.toList()));
  }

  @Test
  void streamsFuseTextAndVectorRankings() {
    List<Company> found =
        stream()
            .hybridSearch("bridge", Company$.NAME, new float[] {20.2f, 0}, Company$.PROFILE, 0.5f)
            .limit(2)
            .collect(Collectors.toList());
    assertEquals(Set.of(7, 20), numbers(found));
  }

  @Test
  void streamsAggregate() {
    Map<String, Object> energy =
        stream()
            .filter(Company$.SECTOR.eq("energy"))
            .groupBy(Company$.SECTOR)
            .reduce(ReducerFunction.COUNT)
            .as("count")
            .reduce(ReducerFunction.COUNT_DISTINCT, Company$.FOUNDED)
            .as("distinct")
            .reduce(ReducerFunction.COUNT_DISTINCTISH, Company$.NAME)
            .as("names")
            .reduce(ReducerFunction.SUM, Company$.FOUNDED)
            .as("sum")
            .reduce(ReducerFunction.MIN, Company$.FOUNDED)
            .as("min")
            .reduce(ReducerFunction.MAX, Company$.FOUNDED)
            .as("max")
            .reduce(ReducerFunction.AVG, Company$.FOUNDED)
            .as("mean")
            .reduce(ReducerFunction.STDDEV, Company$.FOUNDED)
            .as("deviation")
            .reduce(ReducerFunction.QUANTILE, Company$.FOUNDED, "0.5")
            .as("median")
            .reduce(ReducerFunction.TOLIST, Company$.FOUNDED)
            .as("years")
            .reduce(ReducerFunction.FIRST_VALUE, Company$.NAME, Sort.Order.desc("@founded"))
            .as("newest")
            .reduce(ReducerFunction.RANDOM_SAMPLE, Company$.NAME, "3")
            .as("sample")
            .aggregate()
            .getResults()
            .getFirst();
    assertEquals(
        List.of(
            "10",
            "10",
            "10",
            "20135",
            "2000",
            "2027",
            "2013.5",
            "9.08295106229",
            "2012",
            "Company 27"),
        List.of(
                "count",
                "distinct",
                "names",
                "sum",
                "min",
                "max",
                "mean",
                "deviation",
                "median",
                "newest")
            .stream()
            .map(energy::get)
            .toList());
    assertEquals(10, ((List<?>) energy.get("years")).size());
    assertEquals(3, ((List<?>) energy.get("sample")).size());
  }

  @Test
  void streamsReadCursors() {
    Slice<Company> page =
        stream()
            .<Company>loadAll()
            .limit(100)
            .cursor(8, Duration.ofMinutes(1))
            .toList(PageRequest.ofSize(8), Company.class);
    List<Company> all = new ArrayList<>(page.getContent());
    assertEquals(8, all.size());
    while (page.hasNext()) {
      page = stream().getPage(page.nextPageable());
      all.addAll(page.getContent());
    }
    assertEquals(30, numbers(all).size());
  }

  @Test
  void hashesAreSearched() {
    People people = context.getBean(People.class);
    people.deleteAll();
    for (int i = 0; i < 20; i++) {
      Person person = new Person();
      person.setEmail("user-" + i + "@example.com");
      person.setName(i % 4 == 0 ? "Ada Lovelace" : "Alan Turing");
      people.save(person);
    }
    assertEquals(
        "Ada Lovelace", people.findOneByEmail("user-8@example.com").orElseThrow().getName());
    assertEquals(5, people.findByName("lovelace").size());
    assertTrue(people.existsByEmail("user-8@example.com"));
    assertFalse(people.existsByEmail("nobody@example.com"));
    assertEquals(15, people.countByName("Alan Turing"));
    assertEquals("Ada Lovelace", people.autoCompleteName("ad").getFirst().getValue());
  }

  private static SearchStream<Company> stream() {
    return context.getBean(EntityStream.class).of(Company.class);
  }

  private static Set<Integer> numbers(List<Company> found) {
    return found.stream().map(each -> each.getFounded() - 2000).collect(Collectors.toSet());
  }
}
