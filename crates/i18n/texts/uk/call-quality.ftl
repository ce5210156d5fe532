### The audio quality of softphone calls.

contact-event-call-quality = софтфон: втрати пакетів { $loss }, джитер { $jitter } мс
