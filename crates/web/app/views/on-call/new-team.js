// Creates an on-call team in one dialog, with its group and its channel if they are new.

import { channelApi, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useRef, useState } from "../../lib/hooks.js";
import { rich, t } from "../../lib/language.js";
import { browserZone } from "../../lib/time.js";
import { isPrivate, labelOf } from "../../store/channels.js";
import { findGroup, groups, loadGroups } from "../../store/groups.js";
import { join } from "../../store/joined.js";
import { findTeam, learnTeam, teamPath } from "../../store/on-call.js";
import { go } from "../../store/router.js";
import { loadTeam, me } from "../../store/session.js";
import { nameAndTitle } from "../channels/names.js";
import { OWN_BOT } from "../conversation/receivers.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { PeoplePicker } from "../ui/people-picker.js";
import { channelChoice } from "./choose.js";
import { selectField } from "./parts.js";
/** @import { OnCallTeam } from "../../api/types.js" */

const HANDLE_LENGTH_MAX = 40;

/** A channel that exists stays as it is. @param {string} name @returns {Promise<string>} its key */
const ensureChannel = async (name) => (await request("PUT", channelApi(name))).channel.name;

/** @param {string} group @param {string} channel */
async function create(group, channel) {
  /** @type {OnCallTeam} */
  const team = await request("POST", "/v1/on-call/teams", { group, channel, time_zone: browserZone() });
  await loadTeam();
  learnTeam(team);
  go(teamPath(team.team));
}

/** @param {{ close: () => void }} props */
function NewTeam({ close }) {
  const [title, setTitle] = useState("");
  const [people, setPeople] = useState([me()]);
  const [groupKey, setGroupKey] = useState("");
  const [channelKey, setChannelKey] = useState("");
  const madeGroup = useRef("");
  const free = groups.value.filter(({ key }) => !findTeam(key));
  const handle = findGroup(groupKey)?.handle ?? nameAndTitle(title).name.slice(0, HANDLE_LENGTH_MAX);
  const channelName = nameAndTitle(handle).name;

  const addGroup = async () => {
    const { key } = await request("POST", "/v1/groups", { handle, title: title.trim(), add: people });
    await loadGroups();
    // If a later request fails, the next try uses this group.
    setGroupKey(key);
    madeGroup.current = key;
    return key;
  };
  const send = async () => {
    const group = groupKey || await addGroup();
    const channel = channelKey || await ensureChannel(channelName);
    if (!isPrivate(channel)) {
      await join(channel);
      if (group === madeGroup.current) {
        await request("PATCH", `/v1/groups/${encodeURIComponent(group)}`, { channels: [channel] });
      }
    }
    await create(group, channel);
  };

  const group = h("span", { class: "mention" }, `@${handle || "…"}`);
  const channel = channelChoice(channelKey ? labelOf(channelKey) : `#${channelName || "…"}`, setChannelKey);
  const options = [["", t("New group")], ...free.map(({ key, handle }) => [key, `@${handle}`])];
  const onChange = (/** @type {any} */ event) => setGroupKey(event.target.value);
  const onInput = (/** @type {any} */ event) => setTitle(event.target.value);
  return h(
    Form,
    { testid: "new-on-call-team", action: t("Create"), cancel: close, disabled: !groupKey && !people.length, send },
    free.length > 0 && selectField({ label: t("Group"), name: "group", value: groupKey, onChange }, options),
    !groupKey && [
      h(Field, { label: t("Name"), name: "name", required: true, maxlength: 80, value: title, onInput }),
      h(PeoplePicker, { label: t("People"), chosen: people, onChange: setPeople, exclude: [OWN_BOT], quiet: true }),
    ],
    h("p", { class: "on-call-sentence" }, rich("Post alerts for {group} in {channel}", { group, channel })),
    h(
      "p",
      { class: "meta" },
      !channelKey && [t("This public channel is created if it does not exist."), " "],
      t("The people take weekly turns. You can change all of this later."),
    ),
  );
}

export const openNewTeam = () => openDialog({ title: t("New on-call team") }, (close) => h(NewTeam, { close }));
