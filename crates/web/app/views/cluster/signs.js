// The sentences for the signs by which voters notice that a primary is lost.

import { plural } from "../../lib/language.js";

/** @typedef {Record<string, (count: number, values: Record<string, string>) => string>} Sentences */

/** @type {Sentences} */
const OF_NODE = {
  reset: (count, values) =>
    plural(
      count,
      "{names} noticed that the connection to node {lost} broke.",
      "{names} noticed that the connection to node {lost} broke.",
      values,
    ),
  silent: (count, values) =>
    plural(
      count,
      "{names} noticed that node {lost} was silent.",
      "{names} noticed that node {lost} was silent.",
      values,
    ),
  stepped_down: (count, values) =>
    plural(
      count,
      "{names} noticed that node {lost} had stepped down.",
      "{names} noticed that node {lost} had stepped down.",
      values,
    ),
  restarted: (count, values) =>
    plural(
      count,
      "{names} noticed that node {lost} had restarted.",
      "{names} noticed that node {lost} had restarted.",
      values,
    ),
  other: (count, values) =>
    plural(
      count,
      "{names} noticed that node {lost} failed ({sign}).",
      "{names} noticed that node {lost} failed ({sign}).",
      values,
    ),
};

/** For a record that does not name the lost node. @type {Sentences} */
const OF_PRIMARY = {
  reset: (count, values) =>
    plural(
      count,
      "{names} noticed that the connection to the primary broke.",
      "{names} noticed that the connection to the primary broke.",
      values,
    ),
  silent: (count, values) =>
    plural(
      count,
      "{names} noticed that the primary was silent.",
      "{names} noticed that the primary was silent.",
      values,
    ),
  stepped_down: (count, values) =>
    plural(
      count,
      "{names} noticed that the primary had stepped down.",
      "{names} noticed that the primary had stepped down.",
      values,
    ),
  restarted: (count, values) =>
    plural(
      count,
      "{names} noticed that the primary had restarted.",
      "{names} noticed that the primary had restarted.",
      values,
    ),
  other: (count, values) =>
    plural(
      count,
      "{names} noticed that the primary failed ({sign}).",
      "{names} noticed that the primary failed ({sign}).",
      values,
    ),
};

/** @param {string} sign @param {number} count of the voters in `names` @param {string} names @param {string | null} [lost] */
export function noticeOf(sign, count, names, lost) {
  const sentences = lost ? OF_NODE : OF_PRIMARY;
  return (sentences[sign] ?? sentences.other)(count, { names, sign, lost: lost ?? "" });
}
