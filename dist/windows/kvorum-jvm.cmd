@echo off
rem Called by the other launchers. Sets _kvorum_java to the command that starts Java 25, and _kvorum_lib.
rem Java is that of KVORUM_JAVA_HOME, else that of JAVA_HOME, else the first on the PATH.
for %%d in ("%~dp0..\lib") do set "_kvorum_lib=%%~fd"
for %%j in (java.exe) do set "_kvorum_exe=%%~$PATH:j"
if defined JAVA_HOME set "_kvorum_exe=%JAVA_HOME:"=%\bin\java.exe"
if defined KVORUM_JAVA_HOME set "_kvorum_exe=%KVORUM_JAVA_HOME:"=%\bin\java.exe"
if not exist "%_kvorum_exe%" goto wrong_java

for %%j in ("%_kvorum_exe%") do set "_kvorum_release=%%~dpj..\release"
if not exist "%_kvorum_release%" goto found
for /f "usebackq tokens=1,2 delims==" %%a in ("%_kvorum_release%") do if "%%a"=="JAVA_VERSION" set "_kvorum_version=%%~b"
if not "%_kvorum_version:~0,2%"=="25" goto wrong_java

:found
rem These would make the JVM print a line, or load what is not ours.
set JAVA_TOOL_OPTIONS=
set JDK_JAVA_OPTIONS=
set _JAVA_OPTIONS=
set _kvorum_java="%_kvorum_exe%" -Xlog:disable -XX:-PrintWarnings -XX:+DisplayVMOutputToStderr -XX:-UsePerfData
set _kvorum_java=%_kvorum_java% -XX:+ExitOnOutOfMemoryError -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8
set _kvorum_java=%_kvorum_java% --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
exit /b 0

:wrong_java
echo Kvorum needs Java 25: set KVORUM_JAVA_HOME or JAVA_HOME to it. Found: "%_kvorum_exe%" 1>&2
exit /b 1
