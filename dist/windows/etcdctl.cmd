@echo off
rem Starts etcdctl on Windows, for development. KVORUM_JAVA_OPTS may hold options for the JVM.
setlocal
call "%~dp0kvorum-jvm.cmd"
if errorlevel 1 exit /b 1
set _kvorum_java=%_kvorum_java% -Dkvorum.etcdutl.main=dev.kvorum.utl.Main
%_kvorum_java% -XX:+UseSerialGC -XX:TieredStopAtLevel=1 %KVORUM_JAVA_OPTS% -cp "%_kvorum_lib%\kvorum.jar" dev.kvorum.ctl.Main %*
exit /b %errorlevel%
