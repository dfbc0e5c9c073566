@echo off
rem Double-click this file: a class can join by phone. You can keep its blocks in the folder "data".
title minichain: Class
pushd "%~dp0"
if exist program\node.exe (
  program\node.exe program\open.mjs class
) else (
  echo First unpack the whole zip: right-click it and choose "Extract All". Then open Class in the new folder.
  cmd /c exit 1
)
if errorlevel 1 pause
