<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.kvorum</groupId>
  <artifactId>kvorum</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Kvorum</name>
  <description>etcd, rebuilt in Java: the same wire, the same disk, the same operations.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <modules>
    <module>tests/testing</module>
    <module>core/env</module>
    <module>core/env-linux</module>
    <module>tests/sim-disk</module>
    <module>core/protos</module>
    <module>core/api</module>
    <module>core/raft</module>
    <module>core/bolt</module>
    <module>core/wal</module>
    <module>core/state</module>
    <module>core/member</module>
    <module>tests/sim</module>
    <module>server/config</module>
    <module>server/node</module>
    <module>server/server</module>
    <module>server/proxy</module>
    <module>server/daemon</module>
    <module>libraries/client</module>
    <module>libraries/embed</module>
    <module>libraries/junit</module>
    <module>tests/client-tests</module>
    <module>tools/cli</module>
    <module>tools/ctl</module>
    <module>tools/utl</module>
    <module>dist</module>
    <module>interop/beside</module>
    <module>interop/dependent</module>
    <module>interop</module>
    <module>bench</module>
    <module>tests/fuzz</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>
    <protobuf.version>4.36.2</protobuf.version>
    <grpc.version>1.85.1</grpc.version>
    <!-- the version that grpc-netty asks for -->
    <netty.version>4.2.17.Final</netty.version>
    <grpc.codegen.version>1.83.0</grpc.codegen.version>
    <conscrypt.version>2.9.0</conscrypt.version>
    <errorprone.version>2.52.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <exempt>-</exempt>
    <junit.version>6.1.3</junit.version>
    <!-- the tags of dev.kvorum.testing.CiTier and LongTier; the profiles at the end include them -->
    <excludedGroups>ci,long</excludedGroups>
    <skipTests>false</skipTests>
    <!-- true leaves only the tests of interop, as skipITs leaves only the others -->
    <skipUnitTests>${skipTests}</skipUnitTests>
    <!-- C1 alone: short tests end before C2 has paid for its CPU time -->
    <test.jit.level>1</test.jit.level>
    <test.jvm.args>-Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=${test.jit.level} --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</test.jvm.args>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>1.68.0</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>env</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>env-linux</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>sim-disk</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>protos</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>bolt</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>wal</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>state</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>member</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>sim</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>config</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>proxy</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>daemon</artifactId>
        <version>${project.version}</version>
      </dependency>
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
        <artifactId>ctl</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>utl</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.kvorum</groupId>
        <artifactId>testing</artifactId>
        <version>${project.version}</version>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-codec-http2</artifactId>
        <version>${netty.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>1.0.1</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>3.27.7</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>2.0.20</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>1.6.6</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>2.15.0</version>
      </dependency>
      <dependency>
        <groupId>at.favre.lib</groupId>
        <artifactId>bcrypt</artifactId>
        <version>0.10.2</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>3.2</version>
      </dependency>
      <dependency>
        <groupId>org.conscrypt</groupId>
        <artifactId>conscrypt-openjdk-uber</artifactId>
        <version>${conscrypt.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>2.2.2</version>
      </dependency>
      <dependency>
        <!-- this and the next: several libraries bring it, each another version -->
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${errorprone.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>33.6.0-jre</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <fork>true</fork>
            <compilerArgs>
              <arg>-Xlint:all,-cast,-classfile,-exports,-options,-path,-processing,-requires-automatic,-restricted,-serial,-this-escape,-varargs</arg>
              <arg>-parameters</arg>
              <!-- short runs: more time goes into warming up than into compiling -->
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-XX:+UseSerialGC</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${test.jvm.args}</argLine>
            <skipTests>${skipUnitTests}</skipTests>
            <!-- the default order is that of the file system, which differs between clones -->
            <runOrder>alphabetical</runOrder>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.6.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>3.10.3</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- .mvn/maven.config builds two modules at a time, and .mvn/jvm.config hides Maven's warning that this plugin is
             not marked thread-safe. The plugin writes its cache of JDKs for this parent, before any module starts. -->
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[25,26)</version>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>checks</id>
      <!-- all but the build that bin/etcd makes for itself -->
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <!-- Used by nothing. Maven compiles anew when the class path changes: so what was built without the checks is
               not taken for checked. -->
          <groupId>com.google.errorprone</groupId>
          <artifactId>error_prone_annotation</artifactId>
          <version>${errorprone.version}</version>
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
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-Werror</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableAllChecks
                  -XepExcludedPaths:.*/(target/.*|(${exempt})[.]java)
                  -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked -XepOpt:NullAway:HandleTestAssertionLibraries
                  -Xep:ArrayEquals:ERROR -Xep:ArrayHashCode:ERROR -Xep:ArrayToString:ERROR
                  -Xep:ArraysAsListPrimitiveArray:ERROR -Xep:BoxedPrimitiveEquality:ERROR
                  -Xep:CollectionIncompatibleType:ERROR -Xep:EqualsHashCode:ERROR -Xep:EqualsIncompatibleType:ERROR
                  -Xep:EqualsUnsafeCast:ERROR -Xep:EqualsWrongThing:ERROR -Xep:InconsistentHashCode:ERROR
                  -Xep:NonOverridingEquals:ERROR -Xep:ObjectToString:ERROR -Xep:SelfAssignment:ERROR
                  -Xep:SelfComparison:ERROR -Xep:SelfEquals:ERROR -Xep:StreamToString:ERROR -Xep:UndefinedEquals:ERROR
                  -Xep:BadShiftAmount:ERROR -Xep:ComparisonOutOfRange:ERROR -Xep:ConstantOverflow:ERROR
                  -Xep:IdentityBinaryExpression:ERROR -Xep:IntLongMath:ERROR -Xep:LossyPrimitiveCompare:ERROR
                  -Xep:MathAbsoluteNegative:ERROR -Xep:NarrowCalculation:ERROR -Xep:NarrowingCompoundAssignment:ERROR
                  -Xep:RandomModInteger:ERROR -Xep:SizeGreaterThanOrEqualsZero:ERROR
                  -Xep:DefaultCharset:ERROR -Xep:FormatString:ERROR -Xep:IndexOfChar:ERROR
                  -Xep:InvalidPatternSyntax:ERROR -Xep:JavaTimeDefaultTimeZone:ERROR
                  -Xep:StringBuilderInitWithChar:ERROR -Xep:StringCaseLocaleUsage:ERROR -Xep:SubstringOfZero:ERROR
                  -Xep:DeadThread:ERROR -Xep:DoubleCheckedLocking:ERROR -Xep:GuardedBy:ERROR
                  -Xep:InterruptedInCatchBlock:ERROR -Xep:LockOnBoxedPrimitive:ERROR
                  -Xep:NonAtomicVolatileUpdate:ERROR -Xep:SynchronizeOnNonFinalField:ERROR -Xep:WaitNotInLoop:ERROR
                  -Xep:CatchAndPrintStackTrace:ERROR -Xep:CheckReturnValue:ERROR -Xep:DeadException:ERROR
                  -Xep:EmptyCatch:ERROR -Xep:Finally:ERROR -Xep:InfiniteRecursion:ERROR
                  -Xep:LoopConditionChecker:ERROR -Xep:ModifyCollectionInEnhancedForLoop:ERROR
                  -Xep:ModifyingCollectionWithItself:ERROR -Xep:ReturnValueIgnored:ERROR -Xep:StreamResourceLeak:ERROR
                  -Xep:ClassCanBeStatic:ERROR -Xep:MissingOverride:ERROR -Xep:ModifiedButNotUsed:ERROR
                  -Xep:UnusedCollectionModifiedInPlace:ERROR -Xep:UnusedLabel:ERROR -Xep:UnusedMethod:ERROR
                  -Xep:UnusedNestedClass:ERROR -Xep:UnusedVariable:ERROR
                  -Xep:AssertionFailureIgnored:ERROR -Xep:CatchFail:ERROR -Xep:DuplicateAssertion:ERROR
                  -Xep:MissingFail:ERROR -Xep:SelfAssertion:ERROR -Xep:TryFailThrowable:ERROR</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                </compilerArgs>
                <annotationProcessorPaths combine.children="append">
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
              <executions>
                <execution>
                  <id>default-testCompile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <!-- a test ends members by close(), which may be interrupted -->
                      <arg>-Xlint:-try</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <version>3.7.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <dependencyConvergence/>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- once, over all modules -->
            <artifactId>maven-checkstyle-plugin</artifactId>
            <version>3.6.0</version>
            <inherited>false</inherited>
            <executions>
              <execution>
                <phase>validate</phase>
                <goals>
                  <goal>check</goal>
                </goals>
                <configuration>
                  <configLocation>checks/style.xml</configLocation>
                  <suppressionsLocation>checks/exempt.xml</suppressionsLocation>
                  <sourceDirectories>
                    <sourceDirectory>${project.basedir}</sourceDirectory>
                  </sourceDirectories>
                  <includes>*/src/*/java/**/*.java,*/*/src/*/java/**/*.java</includes>
                  <includeResources>false</includeResources>
                  <includeTestResources>false</includeTestResources>
                  <consoleOutput>true</consoleOutput>
                </configuration>
              </execution>
            </executions>
            <dependencies>
              <dependency>
                <groupId>com.puppycrawl.tools</groupId>
                <artifactId>checkstyle</artifactId>
                <!-- the newest that runs in a Maven on Java 17 -->
                <version>12.3.1</version>
              </dependency>
            </dependencies>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>ci-tier</id>
      <activation>
        <property>
          <name>env.KVORUM_TIER</name>
          <value>ci</value>
        </property>
      </activation>
      <properties>
        <groups>ci</groups>
        <excludedGroups/>
      </properties>
    </profile>
    <profile>
      <id>long-tier</id>
      <activation>
        <property>
          <name>env.KVORUM_TIER</name>
          <value>long</value>
        </property>
      </activation>
      <properties>
        <excludedGroups/>
        <test.jit.level>4</test.jit.level>
      </properties>
    </profile>
  </profiles>
</project>
