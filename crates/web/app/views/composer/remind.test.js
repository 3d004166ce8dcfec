import assert from "node:assert/strict";
import { readReminder } from "./remind.js";

/** A Tuesday. */
const NOW = new Date(2027, 2, 9, 10, 30);

Deno.test("the usual forms of /remind give a text and a time", () => {
  const cases = {
    "me to call Ada in 20 minutes": [2, 9, 10, 50],
    "me in 1 hour and 20 minutes to call Ada": [2, 9, 11, 50],
    "me to call Ada in 1h 20m": [2, 9, 11, 50],
    "me in 2h to call Ada": [2, 9, 12, 30],
    "me to call Ada in half an hour": [2, 9, 11, 0],
    "me to call Ada in two days": [2, 11, 10, 30],
    "me to call Ada in a week at noon": [2, 16, 12, 0],
    "me to call Ada at 3pm": [2, 9, 15, 0],
    "me to call Ada at 3": [2, 9, 15, 0],
    "me to call Ada at 9": [2, 9, 21, 0],
    "me to call Ada at 9am": [2, 10, 9, 0],
    "me to call Ada at 12am": [2, 10, 0, 0],
    "me to call Ada at 16:45 today": [2, 9, 16, 45],
    "me to call Ada tomorrow": [2, 10, 9, 0],
    'me "call Ada" Tomorrow at 2:15 PM.': [2, 10, 14, 15],
    "me on Friday at 9 to call Ada": [2, 12, 9, 0],
    "me to call Ada on Tuesday": [2, 16, 9, 0],
    "me to call Ada next week": [2, 15, 9, 0],
    "me to call Ada on April 1st at 8": [3, 1, 8, 0],
    "me to call Ada on Jan 5": [12, 5, 9, 0],
    "me to call Ada on 2027-05-02": [4, 2, 9, 0],
  };
  for (const [words, parts] of Object.entries(cases)) {
    assert.deepEqual(readReminder(words, NOW), { text: "call Ada", at: new Date(2027, ...parts) }, words);
    assert.deepEqual(readReminder(words.slice("me".length), NOW), readReminder(words, NOW), words);
  }
  assert.equal(readReminder("meeting in 5 min", NOW).text, "meeting");
  assert.equal(readReminder("me to log in at the desk in 5 min", NOW).text, "log in at the desk");
});

Deno.test("any other form gets a reason", () => {
  const cases = {
    "": /needs a text and a time/,
    "me tomorrow": /needs a text and a time/,
    "me tomorrow at 9": /needs a text and a time/,
    "me to call Ada soon": /needs a text and a time/,
    "@bob to call tomorrow": /only yourself/,
    "me to stretch every Monday at 9": /comes once/,
    "me to call at 25:00": /no such time/,
    "me to call on Feb 30": /no such time/,
    "me to call today at 8am": /has passed/,
    "me to call in 60 weeks": /at most a year/,
  };
  for (const [words, reason] of Object.entries(cases)) assert.throws(() => readReminder(words, NOW), reason, words);
});
