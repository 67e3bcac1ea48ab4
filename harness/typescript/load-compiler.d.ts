import type * as Swc from '@swc/core';

export function loadCompiler(): typeof Swc;
