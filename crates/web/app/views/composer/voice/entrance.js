// The part of voice messages that must run inside the click, before the recorder has loaded.

import { t } from "../../../lib/language.js";
import { callHere } from "../../../store/calls.js";
import { wakeAudio } from "../../call/audio.js";

/** It throws a sentence for the user. On an iPhone, a second capture would silence the call. */
export function prepareRecording() {
  if (callHere.peek()) throw new Error(t("The call uses your microphone. Leave it to record a voice message."));
  wakeAudio();
}
