'use strict';
/** Loaded with `node -r`, it hides the kernel's table of sockets, so that no server can tell who connects. */
const fs = require('node:fs');

const { openSync } = fs;
fs.openSync = (file, ...others) => openSync(String(file).startsWith('/proc/net/') ? '/proc/missing' : file, ...others);
