display_information:
  name: Approvals
  description: Asks a colleague before a deploy
features:
  bot_user:
    display_name: approvals
  slash_commands:
    - command: /deploy
      description: Ask for the approval of a deploy
      usage_hint: "[service]"
    - command: /controls
      description: Show each kind of control
    - command: /silent
      description: Never gets an answer
  shortcuts:
    - name: Request a deploy
      type: global
      callback_id: request
      description: Opens the form
    - name: Count words
      type: message
      callback_id: count
      description: Counts the words of a message
settings:
  event_subscriptions:
    bot_events: [app_mention]
  interactivity:
    is_enabled: true
  socket_mode_enabled: true
