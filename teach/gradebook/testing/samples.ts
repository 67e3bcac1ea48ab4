/** Rosters as the platforms export them, and hand-ins, for the tests of this folder. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import type { Student } from '#teach/class/downloads/student';

import { type Roster, readRoster } from '../roster';

export const CANVAS = `Student,ID,SIS User ID,SIS Login ID,Section,Quiz (70),Lab 1 (71),Current Score
,,,,,,Manual Posting,
    Points Possible,,,,,5.00,10.00,(read only)
"Ames, Ada",101,00123,ada@uni.example,A,4.00,,80.00
"Müller, Bo",102,00124,bo@uni.example,A,3.00,9.00,60.00
"Chen, Cy",103,00125,cy@uni.example,B,,EX,
"Student, Test",999,,0123456789abcdef0123456789abcdef01234567,A and B,,,
`;

export const WORKSHEET = `\ufeffID,"Vollständiger Name",E-Mail-Adresse,Status,Gruppe,Bewertung,Bestwertung,\
"Bewertung kann geändert werden","Zuletzt geändert (Bewertung)","Feedback als Kommentar"
Teilnehmer/in11,"Ada Ames",ada@uni.example,Abgegeben,Rot,,"50,00",Ja,-,"Gut,
weiter so"
Teilnehmer/in12,"Bo Müller",bo@uni.example,Abgegeben,Rot,,"50,00",Ja,-,
Teilnehmer/in13,"Cy Chen",cy@uni.example,Abgegeben,Blau,,"50,00",Ja,-,
`;

export const MOODLE_EXPORT = `"First name","Last name","ID number",Institution,Department,"Email address",\
"Assignment: Lab 1 (Real)","Course total (Real)","Last downloaded from this course"
Ada,Ames,12,,,ada@uni.example,-,-,1790000000
Bo,Müller,11,,,bo@uni.example,90.00,90.00,1790000000
`;

export const BLACKBOARD = `"Last Name","First Name","Username","Student ID","Last Access","Availability",\
"Total [Total Pts: up to 1,100 Score] |7","Lab 1 [Total Pts: 1,000 Score] |8"
"Ames","Ada","aames","123","2026-10-01 10:00:00","Yes","","Needs Grading"
"Müller","Bo","-bo","124","2026-10-01 10:00:00","Yes","",""
"Doe_PreviewUser","Di","ddoe_previewuser","","","Yes","",""
`;

export const BRIGHTSPACE = `OrgDefinedId,Username,Last Name,First Name,Email,\
Lab 1 Points Grade <Numeric MaxPoints:20 Weight:5>,Quiz Scheme Symbol,End-of-Line Indicator
#007,#aames,Ames,Ada,ada@uni.example,,,#
#008,#bo,Müller,Bo,bo@uni.example,,,#
`;

export function inFolder<Result>(use: (folder: string) => Result): Result {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-gradebook-'));
  try {
    return use(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export function rosterFrom(content: string | Uint8Array): Roster {
  return inFolder((folder) => {
    writeFileSync(join(folder, 'roster.csv'), content);
    return readRoster(join(folder, 'roster.csv'));
  });
}

/** A student with one attempt: the repository at `address`, or else a file. */
export function handedIn(name: string, fields: Partial<Student> = {}, address?: string): Student {
  const source = address ?? `download/${name}${fields.id ?? ''}.zip`;
  const items = address === undefined ? [] : [{ kind: 'repository', address, isFromStudent: false, source } as const];
  return { name, attempts: [{ items, source }], notes: [], ...fields };
}
