@echo off
rem Starts bolt on Windows, for development. KVORUM_JAVA_OPTS may hold options for the JVM.
setlocal
call "%~dp0kvorum-jvm.cmd"
if errorlevel 1 exit /b 1
%_kvorum_java% -XX:+UseSerialGC %KVORUM_JAVA_OPTS% -cp "%_kvorum_lib%\kvorum.jar" dev.kvorum.bolt.tool.BoltTool %*
exit /b %errorlevel%
