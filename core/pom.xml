<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.millrace</groupId>
    <artifactId>millrace-parent</artifactId>
    <version>2.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>millrace-core</artifactId>
  <name>Millrace core</name>
  <description>Model, seams, MongoDB reading, engine, BSON to JSON.</description>

  <properties>
    <!-- All other modules wait for this one. -->
    <test.forks>${forks.alone}</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.mongodb</groupId>
      <artifactId>mongodb-driver-sync</artifactId>
    </dependency>
    <!-- For `compressors=zstd,snappy` in a MongoDB URI. -->
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Holds the rows of live views that are compared with their next result. -->
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2-mvstore</artifactId>
      <version>${mvstore.version}</version>
    </dependency>
    <!-- Reads PEM files. It is loaded only for them, so a program without such files can exclude it. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.millrace</groupId>
      <artifactId>millrace-lab</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>checks</id>
      <build>
        <plugins>
          <plugin>
            <groupId>com.github.siom79.japicmp</groupId>
            <artifactId>japicmp-maven-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The Javadoc and source jars. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Repeats the tests with @NeedsServers, of all tiers, on the other versions of MongoDB. -->
    <profile>
      <id>full</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>mongodb-6.0</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <groups>servers</groups>
                  <excludedGroups combine.self="override"/>
                  <reportNameSuffix>mongodb-6.0</reportNameSuffix>
                  <systemPropertyVariables>
                    <mongod.version>6.0</mongod.version>
                  </systemPropertyVariables>
                </configuration>
              </execution>
              <execution>
                <id>mongodb-7.0</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <groups>servers</groups>
                  <excludedGroups combine.self="override"/>
                  <reportNameSuffix>mongodb-7.0</reportNameSuffix>
                  <systemPropertyVariables>
                    <mongod.version>7.0</mongod.version>
                  </systemPropertyVariables>
                </configuration>
              </execution>
              <execution>
                <id>mongodb-8.3</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <groups>servers</groups>
                  <excludedGroups combine.self="override"/>
                  <reportNameSuffix>mongodb-8.3</reportNameSuffix>
                  <systemPropertyVariables>
                    <mongod.version>8.3</mongod.version>
                  </systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
