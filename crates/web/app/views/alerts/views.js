// All that the first load needs of alerts, as one module.

import { h } from "../../lib/dom.js";
import { AlertCard, pagedMark } from "./card.js";
import { AlertCount, OnCallButton, OnCallLine, ownDuty } from "./duty.js";
import { PageLine } from "./page.js";
import { RingDock, Ringer } from "./ring.js";
import { addMoments, TimelineTool } from "./timeline.js";
import { keepTime, stateName } from "./words.js";

export const Card = AlertCard;
export const paged = pagedMark;
export const state = stateName;
export const duty = ownDuty;
export const addTimeline = addMoments;
export const count = () => h(AlertCount);
export const dock = () => h(RingDock);
export const ringer = () => h(Ringer);
export const headerButton = (/** @type {string} */ channel) => h(OnCallButton, { channel });
export const headerLine = (/** @type {string} */ channel) => h(OnCallLine, { channel });
export const pageLine = (/** @type {string} */ channel, /** @type {string} */ text) => h(PageLine, { channel, text });
export const timelineTool = (/** @type {string} */ id) => h(TimelineTool, { id });

keepTime();
