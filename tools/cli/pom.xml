<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.regent</groupId>
    <artifactId>regent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>cli</artifactId>
  <name>Regent :: cli</name>
  <description>The regent command</description>

  <properties>
    <first.level.forks>2</first.level.forks>
    <thorough.forks>4</thorough.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.regent</groupId>
      <artifactId>broker</artifactId>
    </dependency>
    <dependency>
      <groupId>io.regent</groupId>
      <artifactId>view</artifactId>
    </dependency>
    <dependency>
      <groupId>io.regent</groupId>
      <artifactId>local-setup</artifactId>
    </dependency>
    <dependency>
      <groupId>io.regent</groupId>
      <artifactId>migration</artifactId>
    </dependency>
    <dependency>
      <groupId>io.regent</groupId>
      <artifactId>container</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dropwizard.metrics</groupId>
      <artifactId>metrics-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <!-- ZooKeeper's shell parses its commands with it, but ZooKeeper does not bring it. -->
    <dependency>
      <groupId>commons-cli</groupId>
      <artifactId>commons-cli</artifactId>
      <version>1.11.0</version>
      <scope>runtime</scope>
    </dependency>
    <!-- Regent uses no Scala. Plug-ins such as Open Policy Agent's expect these libraries from their broker. -->
    <dependency>
      <groupId>com.fasterxml.jackson.module</groupId>
      <artifactId>jackson-module-scala_2.13</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>com.typesafe.scala-logging</groupId>
      <artifactId>scala-logging_2.13</artifactId>
      <!-- Those plug-ins are compiled against the major version that Kafka has. -->
      <version>3.9.6</version>
      <scope>runtime</scope>
      <exclusions>
        <!-- Jackson's module brings Scala's library, and only the compiler needs scala-reflect. -->
        <exclusion>
          <groupId>org.scala-lang</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.regent</groupId>
      <artifactId>test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The class path of bin/regent is this jar, which names the others. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>io.regent.cli.Main</mainClass>
              <addClasspath>true</addClasspath>
              <useUniqueVersions>false</useUniqueVersions>
            </manifest>
            <manifestEntries>
              <Implementation-Version>${project.version} (${regent.commit})</Implementation-Version>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <!-- Each build has another name: its commit and, unless that is all, its time. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>name-the-commit</id>
            <phase>initialize</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <exportAntProperties>true</exportAntProperties>
              <target>
                <tstamp>
                  <format property="now" pattern="yyyy-MM-dd HH:mm:ss" timezone="UTC"/>
                </tstamp>
                <exec executable="git" dir="${project.basedir}/../.." failifexecutionfails="false" resultproperty="git.result" outputproperty="git.commit" errorproperty="git.error">
                  <arg line="--git-dir=.git describe --always --abbrev=7 --exclude=*"/>
                  <arg value="--dirty=, changed, built ${now}"/>
                </exec>
                <condition property="regent.commit" value="commit ${git.commit}" else="commit unknown, built ${now}">
                  <equals arg1="${git.result}" arg2="0"/>
                </condition>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- bin/build puts these beside Regent's own jars. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>copy-run-time-libraries</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>io.regent</excludeGroupIds>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
