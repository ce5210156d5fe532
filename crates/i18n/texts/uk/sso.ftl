sso-account-taken = обліковий запис { $principal } прив’язано до іншого користувача SSO: попросіть адміністратора скинути прив’язку
sso-account-unbound = обліковий запис { $principal } не прив’язано до користувача SSO: прив’яжіть його за допомогою пароля або запрошення
sso-no-roles = { $principal } не має ролей і не входить до жодної групи, що їх надає
sso-proof-invalid = запрошення або вхід із паролем для прив’язки облікового запису вже недійсні
sso-user-info-subject = відповідь UserInfo описує іншого користувача, ніж ID-токен

unbind-confirm = Скинути прив’язку SSO для { $principal }?
unbind-effect = сеанси SSO одразу завершаться, а обліковий запис можна буде прив’язати знову; щоб повністю припинити доступ, виконайте `quorumcall identity revoke`
unbind-not-bound = { $principal } не прив’язано до користувача SSO
unbind-plan-name = скинути прив’язку SSO для { $principal }
