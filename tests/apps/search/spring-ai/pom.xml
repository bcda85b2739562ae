<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.pontoon.apps</groupId><artifactId>search</artifactId><version>1</version></parent>
  <artifactId>spring-ai</artifactId>
  <dependencies>
    <dependency><groupId>org.springframework.ai</groupId><artifactId>spring-ai-redis-store</artifactId><version>2.0.0</version></dependency>
  </dependencies>
</project>
