<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.pontoon.apps</groupId><artifactId>search</artifactId><version>1</version></parent>
  <artifactId>langchain4j</artifactId>
  <dependencies>
    <dependency><groupId>dev.langchain4j</groupId><artifactId>langchain4j-community-redis</artifactId><version>1.13.0-beta23</version></dependency>
  </dependencies>
</project>
