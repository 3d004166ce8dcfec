// The time zone of the user's profile, from which others see the local time.

import { request } from "../../api/client.js";
import { browserZone } from "../../lib/time.js";
import { learnPerson } from "../../store/people.js";
import { me } from "../../store/session.js";

export async function saveBrowserZone() {
  const time_zone = browserZone();
  await request("PATCH", "/v1/me", { time_zone });
  learnPerson({ handle: me(), time_zone });
}
