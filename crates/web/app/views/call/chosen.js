// The devices that the user has chosen. Calls and voice messages open them through this module.

import { capture } from "../../store/captures.js";
import { kept } from "../../store/keep.js";
/** @import { Owner } from "../../store/captures.js" */

/** The browser's errors for an id that no device has. */
const GONE = ["OverconstrainedError", "NotFoundError"];

/** The ids of the devices, by their kind. */
export const chosen = kept("call-devices", /** @type {Record<string, string | undefined>} */ ({}));

/**
 * Opens the chosen device, or the default one if it is gone. The choice stays, because the device may return.
 * @param {"microphone" | "camera"} kind
 * @param {Owner} owner
 * @param {MediaTrackConstraints} [constraints]
 */
export async function openChosen(kind, owner, constraints = {}) {
  const id = chosen.value[kind];
  const open = (/** @type {MediaTrackConstraints} */ wanted) => capture(kind, owner, wanted);
  if (!id) return open(constraints);

  try {
    // Without `exact`, the id is only a hint, and Chromium ignores it.
    return await open({ ...constraints, deviceId: { exact: id } });
  } catch (error) {
    if (!GONE.includes(/** @type {Error} */ (error).name)) throw error;
    return open(constraints);
  }
}
