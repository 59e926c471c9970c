<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.kvorum</groupId>
    <artifactId>kvorum</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>recipe-faults</artifactId>
  <description>Workloads, faults and judges for the recipes. Not shipped.</description>
  <dependencies>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>api</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>client</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>recipes</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>embed</artifactId>
    </dependency>
    <dependency>
      <!-- reads and compiles mutants -->
      <groupId>dev.kvorum</groupId>
      <artifactId>sim</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>testing</artifactId>
      <scope>compile</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>${test.jvm.args} --add-opens=java.base/java.lang=ALL-UNNAMED -Djdk.trackAllThreads=false</argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
