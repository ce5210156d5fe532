sso-account-taken = учётная запись { $principal } привязана к другому пользователю SSO: попросите администратора сбросить привязку
sso-account-unbound = учётная запись { $principal } не привязана к пользователю SSO: привяжите её с помощью пароля или приглашения
sso-no-roles = { $principal } не имеет ролей и не входит ни в одну группу, которая их даёт
sso-proof-invalid = приглашение или вход с паролем для привязки учётной записи уже недействительны
sso-user-info-subject = ответ UserInfo описывает другого пользователя, чем ID-токен

unbind-confirm = Сбросить привязку SSO для { $principal }?
unbind-effect = сеансы SSO сразу завершатся, а учётную запись можно будет привязать снова; чтобы полностью прекратить доступ, выполните `quorumcall identity revoke`
unbind-not-bound = { $principal } не привязан к пользователю SSO
unbind-plan-name = сбросить привязку SSO для { $principal }
