<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.pontoon</groupId>
    <artifactId>pontoon</artifactId>
    <version>0.7.0</version>
  </parent>
  <artifactId>tests</artifactId>
  <name>Pontoon :: tests</name>

  <dependencies>
    <dependency><groupId>io.pontoon</groupId><artifactId>ops</artifactId></dependency>
    <dependency><groupId>io.pontoon</groupId><artifactId>common</artifactId><classifier>sim</classifier></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId></dependency>
    <!-- The tests of node use these, and the lint step compiles them against this module's class path. -->
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-cbor</artifactId><scope>test</scope></dependency>
    <!-- The benchmark driver uses it too. No release contains it. -->
    <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId></dependency>
    <dependency><groupId>com.bucket4j</groupId><artifactId>bucket4j_jdk17-lettuce</artifactId></dependency>
    <dependency><groupId>org.redisson</groupId><artifactId>redisson</artifactId></dependency>
    <dependency><groupId>org.springframework.data</groupId><artifactId>spring-data-redis</artifactId></dependency>
    <dependency><groupId>org.springframework.session</groupId><artifactId>spring-session-data-redis</artifactId></dependency>
    <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-jdk</artifactId></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId></dependency>
  </dependencies>

  <build>
    <!-- The simulator and the checker are for users too: ops/pontoon puts this jar behind its own. -->
    <finalName>pontoon-tests</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><manifestEntries><Class-Path>common-sim.jar</Class-Path></manifestEntries></archive></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- The simulated disk lies beside this module's jar, whose manifest names it. -->
            <id>sim</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeGroupIds>io.pontoon</includeGroupIds>
              <includeClassifiers>sim</includeClassifiers>
              <stripVersion>true</stripVersion>
              <overWriteReleases>true</overWriteReleases>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <!-- Jedis and its libraries, which ops/bench/run adds to the driver's class path. -->
            <id>bench-libraries</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>provided</includeScope>
              <stripVersion>true</stripVersion>
              <overWriteReleases>true</overWriteReleases>
              <outputDirectory>${project.build.directory}/bench-lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>lint-tools</id>
            <phase>pre-integration-test</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <skip>${lint.skip}</skip>
              <artifactItems>
                <artifactItem><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version><classifier>with-dependencies</classifier></artifactItem>
                <artifactItem><groupId>io.github.eisop</groupId><artifactId>dataflow-errorprone</artifactId><version>${dataflow-errorprone.version}</version></artifactItem>
                <artifactItem><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></artifactItem>
                <artifactItem><groupId>org.checkerframework</groupId><artifactId>dataflow-nullaway</artifactId><version>${dataflow-nullaway.version}</version></artifactItem>
              </artifactItems>
              <stripVersion>true</stripVersion>
              <overWriteReleases>true</overWriteReleases>
              <outputDirectory>${maven.multiModuleProjectDirectory}/target/lint</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- ops/target/pontoon-VERSION.tar.gz. Runs here because the archive includes this module's jar, for simulate and verify. -->
            <id>archive</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${maven.multiModuleProjectDirectory}/ops/package</executable>
              <arguments><argument>${project.version}</argument></arguments>
            </configuration>
          </execution>
          <execution>
            <!-- Runs here because the test class path of this module has the libraries of all modules. -->
            <id>lint</id>
            <phase>pre-integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>${lint.skip}</skip>
              <executable>${maven.multiModuleProjectDirectory}/ops/lint</executable>
              <classpathScope>test</classpathScope>
              <arguments><classpath/></arguments>
            </configuration>
          </execution>
          <execution>
            <id>slowest-tests</id>
            <phase>verify</phase>
            <goals><goal>exec</goal></goals>
            <configuration><executable>${maven.multiModuleProjectDirectory}/ops/slowest-tests</executable></configuration>
          </execution>
          <execution>
            <id>class-archive</id>
            <phase>pre-integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${maven.multiModuleProjectDirectory}/ops/class-archive</executable>
              <arguments><argument>${process.classes}</argument></arguments>
              <environmentVariables><PONTOON_JAVA_OPTS>${process.flags}</PONTOON_JAVA_OPTS></environmentVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
