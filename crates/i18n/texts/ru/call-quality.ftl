### The audio quality of softphone calls.

contact-event-call-quality = софтфон: потери пакетов { $loss }, джиттер { $jitter } мс
