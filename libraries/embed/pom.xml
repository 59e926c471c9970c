<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.kvorum</groupId>
    <artifactId>libraries</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>embed</artifactId>
  <name>Kvorum embedded server</name>
  <description>An etcd member or cluster in the application's own JVM, on Java 21 or newer.</description>
  <properties>
    <maven.compiler.release>21</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
  </properties>
  <dependencies>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>client</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.kvorum</groupId>
      <artifactId>testing</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- What the jar contains. Always active: it is a profile because the flattened pom omits a profile's dependencies. -->
      <id>contents</id>
      <activation>
        <file>
          <exists>src</exists>
        </file>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.kvorum</groupId>
          <artifactId>server</artifactId>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>publish</id>
      <activation>
        <property>
          <name>kvorum.archive</name>
          <value>!no</value>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-shade-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>shade</goal>
                </goals>
                <configuration>
                  <createDependencyReducedPom>false</createDependencyReducedPom>
                  <artifactSet>
                    <excludes>
                      <exclude>dev.kvorum:client</exclude>
                      <exclude>com.google.errorprone:*</exclude>
                      <exclude>org.jspecify:*</exclude>
                      <!-- an embedded member refuses the tracing flags -->
                      <exclude>io.opentelemetry:*</exclude>
                    </excludes>
                  </artifactSet>
                  <minimizeJar>true</minimizeJar>
                  <filters>
                    <filter>
                      <!-- this and the next: not minimized, because classes are loaded by name -->
                      <artifact>dev.kvorum:env-linux</artifact>
                      <includes>
                        <include>dev/**</include>
                      </includes>
                    </filter>
                    <filter>
                      <artifact>com.google.protobuf:*</artifact>
                      <includes>
                        <include>com/google/protobuf/*</include>
                      </includes>
                    </filter>
                    <filter>
                      <artifact>*:*</artifact>
                      <excludes>
                        <exclude>**/*.proto</exclude>
                        <exclude>**/module-info.class</exclude>
                        <exclude>META-INF/*.*</exclude>
                        <exclude>META-INF/maven/**</exclude>
                        <exclude>META-INF/native-image/**</exclude>
                        <exclude>META-INF/proguard/**</exclude>
                        <exclude>META-INF/services/reactor.*</exclude>
                        <exclude>META-INF/versions/**</exclude>
                        <exclude>dev/kvorum/server/tracing/**</exclude>
                        <exclude>org/slf4j/LoggerFactory*</exclude>
                      </excludes>
                    </filter>
                  </filters>
                  <!-- String constants are relocated too. So this Netty does not see the properties io.netty.*. -->
                  <relocations>
                    <relocation>
                      <pattern>org.slf4j.LoggerFactory</pattern>
                      <shadedPattern>dev.kvorum.embed.log.Loggers</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>org.slf4j</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.slf4j</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>io.netty</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.netty</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>com.google.protobuf</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.protobuf</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>com.google.gson</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.gson</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>com.google.re2j</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.re2j</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>org.snakeyaml</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.snakeyaml</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>at.favre.lib</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.favre</shadedPattern>
                    </relocation>
                    <!-- One relocation for each package: the plugin would match a list of includes against every name. -->
                    <relocation>
                      <pattern>dev.kvorum.bolt</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.bolt</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.env</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.env</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.member</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.member</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.node</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.node</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.raft</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.raft</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.server</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.server</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.state</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.state</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.wal</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.wal</shadedPattern>
                    </relocation>
                    <!-- the generated messages; the other packages of api are in the jar of client -->
                    <relocation>
                      <pattern>dev.kvorum.api.authpb</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.api.authpb</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.api.backuppb</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.api.backuppb</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.api.inspectpb</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.api.inspectpb</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.api.etcdserverpb</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.api.etcdserverpb</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.api.healingpb</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.api.healingpb</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.api.leasepb</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.api.leasepb</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.api.membershippb</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.api.membershippb</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.api.mvccpb</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.api.mvccpb</shadedPattern>
                    </relocation>
                    <relocation>
                      <pattern>dev.kvorum.api.v3</pattern>
                      <shadedPattern>dev.kvorum.embed.internal.api.v3</shadedPattern>
                    </relocation>
                  </relocations>
                  <transformers>
                    <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                    <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
                  </transformers>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.moditect</groupId>
            <artifactId>moditect-maven-plugin</artifactId>
            <configuration>
              <module>
                <moduleInfoSource>
                  module dev.kvorum.embed {
                    requires transitive dev.kvorum.client;
                    requires java.logging;
                    requires java.naming;
                    requires jdk.httpserver;
                    requires jdk.jfr;
                    requires jdk.management;
                    requires jdk.net;
                    requires jdk.unsupported;
                    exports dev.kvorum.embed;
                  }
                </moduleInfoSource>
              </module>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
