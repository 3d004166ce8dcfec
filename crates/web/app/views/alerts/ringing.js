// Decides which ring the web app shows, and whether it sounds. Mute, pauses and quiet hours play no part.

import { computed } from "../../lib/signal.js";
import { ownRings } from "../../store/alerts.js";
import { kept } from "../../store/keep.js";
/** @import { AlertRing } from "../../api/types.js" */

const silenced = kept("silenced-rings", /** @type {string[]} */ ([]));

/** A later step for the same person is another ring, and sounds again. @param {AlertRing} ring */
const markOf = ({ id, turn }) => `${id} ${turn}`;

export const isSilent = () => ownRings.value.rings.every((ring) => silenced.value.includes(markOf(ring)));

export function toggleSilence() {
  silenced.value = isSilent() ? [] : ownRings.value.rings.map(markOf);
}

let shownId = "";

/** A new alert does not take the place of the one that the user is about to acknowledge. A test comes last. */
export const shownRing = computed(() => {
  const { rings } = ownRings.value;
  const real = rings.filter(({ alert }) => alert);
  const ring = real.find(({ id }) => id === shownId) ?? real.at(0) ?? rings.find(({ test }) => test);
  shownId = ring?.id ?? "";
  return ring;
});
