// Saves each change of an on-call team at once.

import { request } from "../../api/client.js";
import { t } from "../../lib/language.js";
import { Table } from "../../lib/signal.js";
import { findTeam, learnTeam } from "../../store/on-call.js";
import { me } from "../../store/session.js";
import { serialized } from "../ui/saving.js";
import { attempt, toast } from "../ui/toast.js";
import { coverOf } from "./shifts.js";
/** @import { OnCallTeam, Shift, ShiftOverride } from "../../api/types.js" */

/** The state of the last change, by the team's key. @type {Table<"saving" | "saved" | "failed">} */
export const saveStates = new Table();

/** @param {OnCallTeam} team */
export const teamApi = ({ team }) => /** @type {const} */ (`/v1/on-call/teams/${encodeURIComponent(team)}`);

/**
 * A request replaces a whole rotation or policy. So each change waits for the one before, and builds on its result.
 * @param {OnCallTeam} team @param {(latest: OnCallTeam) => object} change
 */
export function saveTeam(team, change) {
  const send = async () => learnTeam(await request("PATCH", teamApi(team), change(findTeam(team.team) ?? team)));
  saveStates.set(team.team, "saving");
  serialized(async () => {
    saveStates.set(team.team, "saving");
    saveStates.set(team.team, await attempt(send()) ? "saved" : "failed");
  });
}

/** @param {OnCallTeam} team @param {{ add?: ShiftOverride[], remove?: ShiftOverride[] }} change */
export async function saveOverrides(team, change) {
  learnTeam(await request("POST", `${teamApi(team)}/overrides`, change));
  toast(t("The schedule is saved."));
}

/** @param {OnCallTeam} team @param {Shift} shift */
export const takeShift = (team, shift) => attempt(saveOverrides(team, { add: [coverOf(shift, me(), Date.now())] }));
