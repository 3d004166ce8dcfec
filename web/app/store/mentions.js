// Decides whether a message mentions the user.

import { mentions } from "../text/plain.js";
import { me } from "./session.js";

/** @param {{ text: string }} message */
export const mentionsMe = ({ text }) => mentions(text, me());
