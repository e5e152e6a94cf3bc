<#-- The file NOTICE of the runnable jar and of the connector. license-maven-plugin fills it in. -->
Millrace is licensed under the Apache License, Version 2.0: see the file LICENSE.

Millrace includes the libraries below, with their code unchanged. Each library has its own licence.
Maven Central has the source of each library, under the name in parentheses.

The licence and notice files that come with a library are
- for the program: in META-INF/third-party in millrace.jar, and in the folder third-party of a package;
- for the Kafka Connect connector: in the library's own jar.
<#list dependencyMap as entry>
<#assign library = entry.getKey()>

${library.name!library.artifactId} (${library.groupId}:${library.artifactId}:${library.version})
<#if (library.organization.name)??>
  Author: ${library.organization.name}
</#if>
<#if library.url??>
  Project: ${library.url}
</#if>
<#list library.licenses as licence>
  Licence: ${licence.name!}<#if licence.url??>, ${licence.url}</#if>
</#list>
</#list>
