@echo off
rem Starts etcd on Windows, for development. KVORUM_JAVA_OPTS may hold options for the JVM.
setlocal
call "%~dp0kvorum-jvm.cmd"
if errorlevel 1 exit /b 1
for /f "usebackq tokens=2,*" %%a in ("%_kvorum_lib%\version") do if "%%a"=="SHA:" set "_kvorum_sha=%%b"
set _kvorum_java=%_kvorum_java% -Dslf4j.provider=dev.kvorum.daemon.log.LogProvider -Dslf4j.internal.verbosity=ERROR
set _kvorum_java=%_kvorum_java% -Dio.netty.jfr.enabled=false -Dio.netty.leakDetection.level=disabled
%_kvorum_java% "-Dkvorum.git.sha=%_kvorum_sha%" %KVORUM_JAVA_OPTS% -cp "%_kvorum_lib%\kvorum.jar" dev.kvorum.daemon.Main %*
exit /b %errorlevel%
