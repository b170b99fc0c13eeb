@echo off
rem Runs kts from a clone.
node "%~dp0kts.js" %*
