// Japanese times. `phrases.js` explains the rules.
// deno-lint-ignore-file texts/untranslated

import { clock, DAY_NAMES, doubts, each, MONTH_NAMES, translator } from "./phrases.js";
/** @import { Grammar } from "./phrases.js" */

const DAYS = "月火水木金土日";
const UNIT = "秒|分|時間|日|週間?|[かヶカケヵ]月";
const COUNT = "[\\d一二三四五六七八九十数半]";

/** @param {string} pattern @param {string} [flags] */
const anywhere = (pattern, flags) => new RegExp(pattern, flags);

/** @type {Grammar} */
export const JAPANESE = {
  examples: ["20分後に Adaに電話", "#team 平日9時30分に スタンドアップ", "4月9日15時に「月曜の会議の準備」"],
  // The first forms only look like a time or its particle. "の" ties a day to a time, or else to the text.
  word: /明日香|[朝夜][会礼食勤刊間ご]|にん|の(?![\d０-９朝午夕夜正]|.曜)\S|[\w０-９:：]+|\S/g,
  toEnglish: translator([
    ["(?:に|の)?[、。]?$", ""],
    ["^(.+)から$", "STARTING $1"],
    [`([${DAYS}])曜日?[と、・]?`, (_, day) => ` ${DAY_NAMES[DAYS.indexOf(day)]} `],
    ["時間半", "時間30分"],
    ["時半", "時30分"],
    [`^((?:\\d+(?:${UNIT}))+)後$`, "IN $1 "],
    [`^(\\d+(?:${UNIT}))(?:ごと|毎)`, "EVERY $1 "],
    [
      "(?:(20\\d\\d)年)?(\\d{1,2})月(\\d{1,2})日",
      (all, year = "", month, day) => `${day} ${MONTH_NAMES[Number(month) - 1] ?? all} ${year}`,
    ],
    ["^(\\d{1,2})日$", "ON THE $1TH"],
    [
      "^午(前|後)(\\d|1[01])(?:時|:)(?:(\\d{1,2})分?)?$",
      (_, half, hour, minute = "0") => `${hour}:${minute.padStart(2, "0")}${half === "前" ? "AM" : "PM"}`,
    ],
    ["^(\\d{1,2})時(?:(\\d{1,2})分)?$", clock(6)],
    ["^(\\d{1,2}):(\\d\\d)$", clock(0)],
    ...each("明後日|あさって 明日|あした 今日|本日", ["DAY AFTER TOMORROW", "TOMORROW", "TODAY"]),
    ...each("今夜|今晩 今朝 正午", ["TONIGHT", "THIS MORNING", "AT NOON"]),
    ...each("来週 次の 今週の?", ["NEXT WEEK", "NEXT ", "THIS "]),
    ...each("(?:毎週?)?平日(?:毎日)? 毎週末 隔週の?", ["EVERY WEEKDAY", "EVERY WEEKEND", "EVERY 2 WEEKS "]),
    ...each("毎日 毎週の? 毎月 毎年", ["EVERY DAY", "EVERY WEEK ", "EVERY MONTH", "EVERY YEAR"]),
    ...each("毎朝 毎晩", ["EVERY MORNING", "EVERY NIGHT"]),
    ...each("朝|午前中? 午後 夕方 夜", ["IN THE MORNING", "IN THE AFTERNOON", "IN THE EVENING", "AT NIGHT"]),
    ...each("秒 分 時間 日 週間? [かヶカケヵ]月", [" S ", " MINUTES ", " HOURS ", " DAYS ", " WEEKS ", " MONTHS "]),
  ], anywhere),
  leftoverIn: doubts({
    anywhere: [
      `${COUNT}(?:${UNIT}|時|月|年|回)|[毎隔来今翌先][日週月年朝晩夜時]|[週月年][末初]|週明け`,
      "午前|午後|正午|夕方|深夜|平日|祝日|昨日|本日|あした|あさって|時間で|[朝昼夜][に ]",
    ],
    before: `${COUNT}|[再第先毎隔翌昨深早のとかや~〜-]|から|最終`,
    behind:
      `まで|から|以[降外内]|ごろ|過ぎ|すぎ|おき|[の間頃半末~〜(-]|[前後中昼](?:に|の| )|[かとや] |[${DAYS}]+(?:[ ・、]|$)`,
  }, anywhere),
  timeWords: anywhere(`\\d時|今日|明後?日(?!香)|[${DAYS}]曜`),
  lead: /^[、，]\s*/,
};
