<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.pontoon.apps</groupId><artifactId>search</artifactId><version>1</version></parent>
  <artifactId>redis-om</artifactId>
  <dependencies>
    <dependency><groupId>com.redis.om</groupId><artifactId>redis-om-spring</artifactId><version>2.0.7</version></dependency>
  </dependencies>
</project>
