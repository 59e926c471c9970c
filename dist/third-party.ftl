<#-- The template of THIRD-PARTY.txt, for license-maven-plugin. NoticesTest reads the lines of the list. -->
Kvorum is licensed under the Apache License 2.0, whose text is in LICENSE.

This archive also contains:

- Classes generated from the protocol definitions of etcd (Apache-2.0).
- In runtime/, unless this is the portable archive: OpenJDK (GPL-2.0 with the Classpath Exception). runtime/release names
  its version, and runtime/legal has its licenses. Its source is at https://github.com/openjdk/jdk25u.
- In that runtime: Mozilla's root certificates (MPL-2.0). See share/licenses/root-certificates.txt.
- The libraries below. share/licenses has their notices, and the texts of their other licenses.

<#list dependencyMap as entry>
${entry.key.groupId}:${entry.key.artifactId}:${entry.key.version} | ${entry.value?join(" or ")} | ${entry.key.url!"-"}
</#list>
