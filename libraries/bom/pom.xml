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
  <artifactId>bom</artifactId>
  <packaging>pom</packaging>
  <name>Kvorum BOM</name>
  <description>The versions of Kvorum's libraries that belong together.</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>embed</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>recipes</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>grpc-resolver</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>spring-cloud-discovery</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <flattenMode>oss</flattenMode>
          <pomElements>
            <profiles>remove</profiles>
            <!-- those above, without the versions that the parent manages -->
            <dependencyManagement>interpolate</dependencyManagement>
            <dependencies>remove</dependencies>
          </pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
