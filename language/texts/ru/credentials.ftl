# Certificates and other credentials.
