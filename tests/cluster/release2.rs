//! Checks the current program against the files that release 2 wrote.
