// The parts that the tabs of the settings share.

import { h } from "../../lib/dom.js";
import { SettingGroup } from "../ui/setting.js";
/** @import { Child } from "../../lib/dom.js" */

/** @param {string} title @param {Child} text @param {...Child} children */
export const setting = (title, text, ...children) => h(SettingGroup, { title, text }, children);
