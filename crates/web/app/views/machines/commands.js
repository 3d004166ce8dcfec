// An operator's commands. They enter the texts as values, so that no translation can change them or their backticks.
// deno-lint-ignore-file texts/untranslated

export const COMMANDS = {
  joinCode: "`sudo lockstep join-code`",
  shortJoinCode: "`lockstep join-code`",
  remove: (/** @type {string} */ host) => `\`sudo lockstep remove --machine ${host}\``,
  setBackups: "`sudo lockstep set backups https://HOST/BUCKET --access-key ID`",
  backUp: "`sudo lockstep backup today.backup`",
  importMattermost: "`sudo lockstep import mattermost export.zip`",
  exportSlack: "`sudo lockstep export slack out.zip`",
  retain: "`sudo lockstep retain CHANNEL 30`",
  setMail: "`sudo lockstep set mail HOST --from ADDRESS --user NAME`",
};
