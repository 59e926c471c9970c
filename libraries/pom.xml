<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.kvorum</groupId>
    <artifactId>kvorum</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>libraries</artifactId>
  <packaging>pom</packaging>
  <description>How the published jars are built. Their published poms are flattened, and do not name this parent.</description>

  <properties>
    <!-- The compiler checks the Javadoc of this package of dev.kvorum. Only a release makes the pages. -->
    <api.package>${project.artifactId}</api.package>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <!-- Spring's BOMs are not imported, because they would change the libraries of the server in the tests. -->
    <spring-boot.version>4.2.0</spring-boot.version>
    <spring-cloud.version>5.1.0</spring-cloud.version>
  </properties>

  <dependencies>
    <dependency>
      <!-- annotations that no class needs at run time -->
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${project.basedir}/../..</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <!-- inside Maven's JVM, javac silently skips the check of the Javadoc -->
              <fork>${checks.active}</fork>
              <compilerArgs combine.children="append">
                <arg>-Xdoclint:all/protected,-missing</arg>
                <arg>-Xdoclint/package:dev.kvorum.${api.package}</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- all but the build that bin/etcd makes for itself -->
      <id>publish</id>
      <activation>
        <property>
          <name>kvorum.archive</name>
          <value>!no</value>
        </property>
      </activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <!-- The descriptor is added to the finished jar, because the compiler cannot see relocated packages.
                   The plugin writes local times, so .mvn/jvm.config sets the time zone. -->
              <groupId>org.moditect</groupId>
              <artifactId>moditect-maven-plugin</artifactId>
              <executions>
                <execution>
                  <phase>package</phase>
                  <goals>
                    <goal>add-module-info</goal>
                  </goals>
                  <configuration>
                    <jvmVersion>base</jvmVersion>
                    <overwriteExistingFiles>true</overwriteExistingFiles>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <configuration>
              <!-- Later steps change the jar in place. The next build must not start from their result. -->
              <forceCreation>true</forceCreation>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <configuration>
              <flattenMode>oss</flattenMode>
              <pomElements>
                <profiles>remove</profiles>
              </pomElements>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <sourceFileIncludes>
                <include>dev/kvorum/${api.package}/*.java</include>
              </sourceFileIncludes>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <legacyMode>true</legacyMode>
                  <doclint>all,-missing</doclint>
                  <failOnWarnings>true</failOnWarnings>
                  <detectOfflineLinks>false</detectOfflineLinks>
                  <quiet>true</quiet>
                  <bottom/>
                  <additionalOptions>
                    <option>--no-fonts</option>
                    <option>-sourcepath '${project.build.sourceDirectory}'</option>
                  </additionalOptions>
                  <additionalJOptions>
                    <option>-J-XX:TieredStopAtLevel=1</option>
                    <option>-J-XX:+UseSerialGC</option>
                  </additionalJOptions>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
