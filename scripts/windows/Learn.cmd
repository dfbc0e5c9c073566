@echo off
rem Double-click this file: your browser opens with "Learn". Nothing is installed or saved.
title minichain: Learn
pushd "%~dp0"
if exist program\node.exe (
  program\node.exe program\open.mjs learn
) else (
  echo First unpack the whole zip: right-click it and choose "Extract All". Then open Learn in the new folder.
  cmd /c exit 1
)
if errorlevel 1 pause
