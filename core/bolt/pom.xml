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
  <artifactId>bolt</artifactId>
  <properties>
    <maven.compiler.release>21</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
    <exempt>BoltBenchmarkBolt|BoltBenchmarkLmdb|BoltBenchmarkTable|BoltTest|Bucket|Checker|CheckerTest|Compaction|Contents|CopyTest|CorruptionTest|FailingDiskTest|FreePagesTest|ListedPagesTest|MetaTest|PageWriter|PowerLossTest|ReaderStressTest|RottenBitsTest|Salvage|SurgeryTest|VersionsTest</exempt>
  </properties>
  <dependencies>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>env</artifactId>
    </dependency>
    <dependency>
      <!-- for bench/bolt alone -->
      <groupId>org.lmdbjava</groupId>
      <artifactId>lmdbjava</artifactId>
      <version>0.9.1</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>env-linux</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>sim-disk</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>testing</artifactId>
    </dependency>
  </dependencies>
</project>
