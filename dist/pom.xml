<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.kvorum</groupId>
    <artifactId>kvorum</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>dist</artifactId>
  <packaging>pom</packaging>
  <description>What users run: programs, libraries, a Java runtime and a start-up cache, as a directory and an archive.</description>

  <properties>
    <maven.build.timestamp.format>yyyy-MM-dd'T'HH:mm:ss.SSS'Z'</maven.build.timestamp.format>
    <!-- "no" leaves out the archive, and the publishing steps of libraries/pom.xml: bin/etcd needs the directory alone -->
    <kvorum.archive>yes</kvorum.archive>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>ctl</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>daemon</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>utl</artifactId>
      <exclusions>
        <exclusion>
          <!-- the jar of client contains it -->
          <groupId>dev.kvorum</groupId>
          <artifactId>api</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- not in kvorum.jar: dist/pack copies the module's kvorum-s3.jar -->
      <groupId>dev.kvorum</groupId>
      <artifactId>s3</artifactId>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- One jar: a JVM looks into each that it has before it starts, and sixty cost a member a fifth of its start. -->
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>one-jar</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/kvorum.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <filters>
                <filter>
                  <!-- what is true of a library's own jar alone -->
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>**/MANIFEST.MF</exclude>
                    <exclude>**/module-info.class</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- Conscrypt would copy its native library to /tmp at every start. dist/pack puts it into lib. -->
                  <artifact>org.conscrypt:*</artifact>
                  <includes>
                    <include>org/conscrypt/**/*.class</include>
                    <include>org/conscrypt/conscrypt.properties</include>
                  </includes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/io.netty.versions.properties</resource>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>pack</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${project.basedir}/pack</executable>
              <arguments>
                <argument>${project.version}</argument>
                <argument>${maven.build.timestamp}</argument>
              </arguments>
              <environmentVariables>
                <!-- unless that is the JDK that the toolchain would be -->
                <MAVEN_JAVA_HOME>${java.home}</MAVEN_JAVA_HOME>
                <KVORUM_ARCHIVE>${kvorum.archive}</KVORUM_ARCHIVE>
                <CONSCRYPT_JAR>${settings.localRepository}/org/conscrypt/conscrypt-openjdk-uber/${conscrypt.version}/conscrypt-openjdk-uber-${conscrypt.version}.jar</CONSCRYPT_JAR>
              </environmentVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>checks</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <!-- the libraries of the archive, for ServerAsDependencyTest -->
            <artifactId>maven-dependency-plugin</artifactId>
            <version>3.8.1</version>
            <executions>
              <execution>
                <phase>package</phase>
                <goals>
                  <goal>build-classpath</goal>
                </goals>
                <configuration>
                  <includeScope>runtime</includeScope>
                  <outputFile>${project.build.directory}/classpath</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
