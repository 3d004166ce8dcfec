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
    "me to call at 25:00": /no such time/,
    "me to call on Feb 30": /no such time/,
    "me to call today at 8am": /has passed/,
    "me to call in 60 weeks": /at most a year/,
  };
  for (const [words, reason] of Object.entries(cases)) assert.throws(() => readReminder(words, NOW), reason, words);
});

/** A Friday. */
const NEW_YEAR = new Date(2027, 0, 1, 15, 0);

/** Times, with the month, the day, the hour and the minute that they mean on `NEW_YEAR`. `|` separates the pieces. */
const TIMES = {
  "on 9 April|at 11am": [4, 9, 11, 0],
  "9 April|11 am": [4, 9, 11, 0],
  "on the 9th of April|at 11": [4, 9, 11, 0],
  "on April 9 2027|at 11am": [4, 9, 11, 0],
  "Apr. 9th, 2027|11:30": [4, 9, 11, 30],
  "on Friday,|9 Apr 2027|at noon": [4, 9, 12, 0],
  "on Sept 3": [9, 3, 9, 0],
  "2027-04-09|16:45": [4, 9, 16, 45],
  "on the 15th|at 4": [1, 15, 16, 0],
  "on January 1|at 9": [1, 1, 21, 0],
  "tomorrow|3pm": [1, 2, 15, 0],
  "tomorrow|at 3 p.m.": [1, 2, 15, 0],
  "tomorrow|at 7.30 A.M.": [1, 2, 7, 30],
  "tomorrow|@3pm": [1, 2, 15, 0],
  "tomorrow|at 3 o'clock": [1, 2, 15, 0],
  "tomorrow|at 06:00": [1, 2, 6, 0],
  "tomorrow|at midnight": [1, 3, 0, 0],
  "tomorrow evening|at 8": [1, 2, 20, 0],
  "tomorrow morning|at 6": [1, 2, 6, 0],
  "tomorrow|at 3|in the afternoon": [1, 2, 15, 0],
  "tomorrow afternoon": [1, 2, 14, 0],
  "in the morning": [1, 2, 9, 0],
  "this evening": [1, 1, 18, 0],
  "tonight": [1, 1, 20, 0],
  "tonight|at 11": [1, 1, 23, 0],
  "tonight|at 12": [1, 2, 0, 0],
  "the day after tomorrow": [1, 3, 9, 0],
  "day after tomorrow|at 5pm": [1, 3, 17, 0],
  "on Tues|at 10": [1, 5, 10, 0],
  "Thurs.|10am": [1, 7, 10, 0],
  "on Sun|at 10": [1, 3, 10, 0],
  "next Monday night": [1, 4, 20, 0],
  "this Friday|at 5pm": [1, 1, 17, 0],
  "on Friday|at 5pm": [1, 8, 17, 0],
  "next week|on Saturday|at 10": [1, 9, 10, 0],
  "in 1.5 hours": [1, 1, 16, 30],
  "in 1h30m": [1, 1, 16, 30],
  "20 minutes from now": [1, 1, 15, 20],
  "in 2 days and 3 hours": [1, 3, 18, 0],
  "in 2 days|in the evening": [1, 3, 18, 0],
  "in three months|at 8am": [4, 1, 8, 0],
};

/** Each way to place the pieces around a text, in their order and in reverse. @param {string} time @param {string} text */
function sentences(time, text) {
  const pieces = time.split("|");
  return [pieces, pieces.toReversed()].flatMap((order) =>
    Array.from({ length: order.length + 1 }, (_, at) => ["me", ...order.toSpliced(at, 0, text)].join(" "))
  );
}

Deno.test("the pieces of a time count at both ends of the text, in any order", () => {
  for (const [time, [month, ...rest]] of Object.entries(TIMES)) {
    for (const words of sentences(time, "to call Bo")) {
      const expected = { text: "call Bo", at: new Date(2027, month - 1, ...rest) };
      assert.deepEqual(readReminder(words, NEW_YEAR), expected, words);
    }
  }
});

Deno.test("a time inside the text is refused", () => {
  for (const piece of Object.keys(TIMES).flatMap((time) => time.split("|"))) {
    const words = `me to call Bo ${piece} about the offer at 4pm`;
    assert.throws(() => readReminder(words, NEW_YEAR), /may belong to the time.*in quotes/, words);
  }
});

Deno.test("a time that is understood only in part is refused, wherever its pieces stand", () => {
  const days = `
    hourly; biweekly; every second Monday; every month on Friday; daily until Friday; every 100 days;
    every day except holidays; every other weekday; tomorrow daily; starting Monday; every Monday for 3 weeks; Mon-Fri; on 9/4;
    on 9.4.; 9.4.2027; 9-Apr; in April; mid-April; the 15th; on the first of May; in 2028; tomorow; tmrw;
    on Wendsday; yesterday; next month; this weekend; at the end of the month; a week from Monday;
    two days before Monday; the Monday after next; last Monday; in a few days; in twenty days; in a fortnight;
    in 1.5 days; on Monday or Tuesday; on Christmas; in 2 hours; on the twelfth; April ninth; 2028 April 9;
    Monday/Tuesday; *tomorrow*; _Monday_; on Thrusday
  `.trim().split(/;\s+/);
  const clocks = `
    at 3pm EST; 3pm UTC+2; at 15:00 CET; at 3pm Berlin time; at 3pm New York time; at 9 pacific; at three;
    at half past 3; at quarter to 5; at 10 to 5; at 1530; 15h30; 3p; 3ish; 3-4pm; from 3pm to 4pm; around 3;
    before 5pm; after lunch; EOD; first thing; at 3pm and 5pm; in the morning at 3pm; at night at 2; on Monday;
    at 13pm; at3pm; 9.30; at 3pm|EST; 3pm Europe/Berlin
  `.trim().split(/;\s+/);
  const times = [...days.map((day) => `${day}|at 11am`), ...clocks.map((clock) => `tomorrow|${clock}`)];

  for (const words of times.flatMap((time) => sentences(time, "to eat"))) {
    assert.throws(() => readReminder(words, NEW_YEAR), /Write|Name/, words);
  }
});

Deno.test("a refusal names the words in doubt", () => {
  const cases = {
    "me tomorrow 3 to eat": /"3" may belong/,
    "me to eat 3 tomorrow": /"3" may belong/,
    "me at 3pm Berlin to eat": /"Berlin" may belong/,
    "me to get some sun at 4pm": /"sun" may belong/,
    "me to make slides for Monday at 4pm": /"for" may belong/,
    "me at 4pm to book a table at 8pm": /"at 8pm" may belong/,
    "me to eat at 3pm EST": /time zone.*without "EST"/,
    "me at 9 weekly report": /"weekly" may belong.*in quotes/,
    "me to eat on Monday, 9 April": /no such time/,
    "me to eat on January 1 at 8am": /has passed/,
    "me to eat on 9 April 2026": /has passed/,
    "me to eat on 9 April 2028": /at most a year/,
    "me to eat in 999999 months": /at most a year/,
  };
  for (const [words, reason] of Object.entries(cases)) {
    assert.throws(() => readReminder(words, NEW_YEAR), reason, words);
  }
});

Deno.test("quotes keep words of time in the text", () => {
  const cases = {
    '"plan the Monday call"': "plan the Monday call",
    "to “stretch daily at 3pm EST”": "stretch daily at 3pm EST",
    "„tomorrow“": "tomorrow",
    'to book "Friday at 8" for Bo': 'book "Friday at 8" for Bo',
    '"Monday" or "Friday"': '"Monday" or "Friday"',
  };
  for (const [typed, text] of Object.entries(cases)) {
    for (const words of sentences("tomorrow|at 3pm", typed)) {
      assert.deepEqual(readReminder(words, NEW_YEAR), { text, at: new Date(2027, 0, 2, 15) }, words);
    }
  }
});

Deno.test("ordinary texts need no quotes", () => {
  const texts = [
    ...["call April", "ask Jan if we may go", "buy sun cream", "send the weekly report", "prepare Monday's meeting"],
    ...["review PR 1234", "buy 2 apples", "log my hours", "send the minutes", "check in", "turn the heating on"],
    ...["read for 20 minutes", "book a 1:1 with @mon", "post in #daily-standup", "have lunch", "talk to Bo"],
    ...["read https://example.com/2027-04-09/at-noon", "renew monday.com", "ship v1.2.3", "track my time"],
    ...["get a second opinion", "buy:\n- milk\n-  tea", "見積もりを送る"],
  ];
  for (const text of texts) {
    for (const words of [...sentences("tomorrow|at 3pm", `to ${text}`), `me tomorrow at 3pm ${text}`]) {
      assert.deepEqual(readReminder(words, NEW_YEAR), { text, at: new Date(2027, 0, 2, 15) }, words);
    }
  }
});

Deno.test("a month later is at most the last day of that month", () => {
  assert.deepEqual(readReminder("me to pay in a month", new Date(2027, 0, 31, 10)).at, new Date(2027, 1, 28, 10));
});

Deno.test("a repeat gives its rule and its first turn", () => {
  const weekly = (weekdays, interval = 1) => ({ every: "week", interval, weekdays });
  const cases = {
    "daily|at 9": [[1, 2, 9], { every: "day", interval: 1 }],
    "every evening": [[1, 1, 18], { every: "day", interval: 1 }],
    "every 3 days|starting tomorrow|at 4pm": [[1, 2, 16], { every: "day", interval: 3 }],
    "every weekday|at 9:30": [[1, 4, 9, 30], weekly([1, 2, 3, 4, 5])],
    "every Sunday, Tuesday and Friday|at 4pm": [[1, 1, 16], weekly([2, 5, 7])],
    "on Mondays": [[1, 4, 9], weekly([1])],
    "weekly|at 9": [[1, 8, 9], weekly([5])],
    "every other Thursday|starting January 10": [[1, 14, 9], weekly([4], 2)],
    "every 2 weeks|on Tuesday": [[1, 5, 9], weekly([2], 2)],
    "every Sunday|at midnight": [[1, 4, 0], weekly([1])],
    "on the 1st of every month": [[2, 1, 9], { every: "month", interval: 1 }],
    "every quarter|on the 31st": [[1, 31, 9], { every: "month", interval: 3 }],
    "every year|on 9 April": [[4, 9, 9], { every: "year", interval: 1 }],
  };
  for (const [time, [[month, ...rest], repeat]] of Object.entries(cases)) {
    for (const words of sentences(time, "to eat")) {
      assert.deepEqual(
        readReminder(words, NEW_YEAR),
        { text: "eat", at: new Date(2027, month - 1, ...rest), repeat },
        words,
      );
    }
  }
});

Deno.test("only the first word names another reader", () => {
  const targets = { "@bob": "@bob", "＃general,": "#general", "@2fast": "@2fast", "@me": undefined, "@3pm": undefined };
  for (const [first, expected] of Object.entries(targets)) {
    const { target, text } = readReminder(`${first} to ask @eve tomorrow`, NOW);
    assert.deepEqual([target, text], [expected, "ask @eve"]);
  }
});

Deno.test("a repeat may name a range of weekdays, or leave some out", () => {
  const cases = {
    "every Mon-Fri": [1, 2, 3, 4, 5],
    "every Friday through Monday": [1, 5, 6, 7],
    "every Tue – Thu and Sat": [2, 3, 4, 6],
    "every day except Sunday": [1, 2, 3, 4, 5, 6],
    "daily except on weekends": [1, 2, 3, 4, 5],
    "every weekday but not Mon and Fri": [2, 3, 4],
  };
  for (const [time, weekdays] of Object.entries(cases)) {
    for (const words of sentences(`${time}|at 9`, "to eat")) {
      const { text, repeat } = readReminder(words, NEW_YEAR);
      assert.deepEqual([text, repeat], ["eat", { every: "week", interval: 1, weekdays }], words);
    }
  }
});

Deno.test("the refusal of a repeat names the limit", () => {
  const cases = {
    "every day until Friday": /no end date/,
    "every day for 5 days": /no end date/,
    "every day at 9am and 5pm": /a reminder for each/,
    "every month on the 1st and 15th": /a reminder for each/,
    "on the last day of every month": /on the 31st/,
    "every year on 29 February": /at most a year/,
    "on 29 February": /at most a year/,
    "every year on 30 February": /no such time/,
  };
  for (const [time, reason] of Object.entries(cases)) {
    for (const words of sentences(time, "to eat")) assert.throws(() => readReminder(words, NEW_YEAR), reason, words);
  }
});
