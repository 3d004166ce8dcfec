import assert from "node:assert/strict";
import { readReminder } from "../remind.js";
import { GERMAN } from "./de.js";
import { SPANISH } from "./es.js";
import { FRENCH } from "./fr.js";
import { JAPANESE } from "./ja.js";
import { ENGLISH } from "./phrases.js";

const read = (words) => readReminder(words, new Date(2027, 0, 1, 15));
const listOf = (text) => text.trim().split(/;\s+/);

/** An English time, and the same in other languages. */
const TIMES = {
  "in 20 minutes": "in 20 Minuten; dans 20 minutes; en 20 minutos; 20分後に; ２０分後",
  "in 30 minutes": "in einer halben Stunde; dans une demi-heure; dentro de media hora",
  "in 90 minutes": "in einer Stunde und 30 Minuten; dans 1h30; en una hora y 30 minutos; 1時間半後",
  "in 2 weeks": "in zwei Wochen; dans deux semaines; en dos semanas; 2週間後",
  "tomorrow at 3pm": "morgen um 15 Uhr; Morgen um 3.; demain à 15 h; mañana a las 3; 明日の午後3時に; 明日15:00",
  "tomorrow at 8:30am": "morgen um halb neun; um 8.30 Uhr; à 8h30; mañana a las ocho y media; 8時半に",
  "tomorrow at 5am": "morgen früh um 5; demain à 5h; mañana a las 5 de la mañana; 明日の朝5時",
  "tomorrow at noon": "morgen Mittag; demain à midi; mañana al mediodía; 明日の正午",
  "today at 8pm": "heute Abend um 8; ce soir à 8h; aujourd’hui à 20:00; hoy a las 8 de la tarde; esta noche; 今夜8時",
  "the day after tomorrow": "übermorgen; après-demain; pasado mañana; 明後日",
  "on Tuesday": "am Dienstag; nächsten Dienstag; Dienstagmorgen; mardi prochain; el próximo martes; 火曜日に",
  "next week on Saturday": "nächste Woche Samstag; samedi la semaine prochaine; 来週の土曜日",
  "on 9 April": "am 9. April; am 9.4.; 09.04.2027; Freitag, den 9. April; le 9 avril; el 9 de abril de 2027; 4月9日",
  "every day at 9": "täglich um 9; jeden Morgen; tous les jours à 9h; cada mañana; todos los días; 毎日9時; 毎朝",
  "every weekday": "werktags; jeden Werktag; en semaine; de lunes a viernes; 平日",
  "every Monday and Thursday": "montags und donnerstags; tous les lundis et jeudis; los lunes y jueves; 毎週月曜と木曜",
  "every other Monday":
    "jeden zweiten Montag; alle 2 Wochen montags; un lundi sur deux; cada dos semanas el lunes; 隔週月曜",
  "every 3 days starting Monday":
    "alle drei Tage ab Montag; tous les 3 jours à partir de lundi; cada 3 días a partir del lunes; 月曜から3日ごとに",
  "every month on the 15th": "monatlich am 15.; le 15 de chaque mois; el 15 de cada mes; 毎月15日",
  "every year on 1 May": "jedes Jahr am 1. Mai; chaque année le 1er mai; cada año el 1 de mayo; 毎年5月1日",
};

Deno.test("each language names the same times, before and behind the text", () => {
  for (const [english, others] of Object.entries(TIMES)) {
    for (const words of listOf(others).flatMap((time) => [`${time} Yoga`, `Yoga ${time}`])) {
      assert.deepEqual(read(words), read(`Yoga ${english}`), words);
    }
  }
});

Deno.test("no language sets a time that it understands only in part", () => {
  const times = listOf(`
    nächsten Monat um 9; übernächsten Montag; morgen gegen 3; morgen um Viertel nach 3; jeden ersten Montag im Monat;
    täglich außer Montag; bis Freitag; morgen um 9 Uhr 30; am 9.13. um 9; Ende April um 9; morgen um 9 UTC; Mo um 9;
    stündlich ab morgen; morgen at 3pm; tomorrow um 15 Uhr; in zwanzig Tagen um 9; Freitag in einer Stunde;
    le mois prochain à 9h; demain vers 15h; demain à 9h moins le quart; lundi en huit; le lundi; le 9/4 à 9h;
    toutes les 2 heures; avant demain; el mes que viene a las 9; mañana a las 3 menos cuarto; el último viernes;
    antes del lunes; cada hora; mañana a primera hora; 再来週の月曜; 来月9時; 明日までに; 明日三時; 第2月曜; 毎月末;
    明日9時10分前; 毎週月水金; 明日の昼; 2日おき; 明日3時ごろ
  `);
  for (const words of times.flatMap((time) => [`${time} Yoga`, `Yoga ${time}`])) {
    assert.throws(() => read(words), /Write/, words);
  }
  for (const time of Object.values(TIMES).flatMap(listOf)) {
    assert.throws(() => read(`${time} Yoga ${time} Bo`), /may belong/, time);
  }
});

Deno.test("ordinary texts stay whole in each language", () => {
  const cases = {
    "mich morgen um 9 daran, Jan anzurufen": "Jan anzurufen",
    "morgen um 9 Daily vorbereiten": "Daily vorbereiten",
    "ruf Ada an morgen": "ruf Ada an",
    "moi d’appeler mon père demain": "appeler mon père",
    "me que llame a Julio mañana": "llame a Julio",
    "明日9時に朝会": "朝会",
    "明日9時に明日香に電話": "明日香に電話",
    "明日にんじんを買う": "にんじんを買う",
  };
  for (const [words, text] of Object.entries(cases)) {
    assert.deepEqual(read(words), { text, at: new Date(2027, 0, 2, 9) }, words);
  }
});

Deno.test("the examples of all languages mean the same", () => {
  const times = ({ examples }) => examples.map(read).map(({ at, repeat }) => ({ at, repeat }));
  for (const grammar of [GERMAN, SPANISH, FRENCH, JAPANESE]) assert.deepEqual(times(grammar), times(ENGLISH));
});
